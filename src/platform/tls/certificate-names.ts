import type { PeerCertificate } from 'node:tls';

/** Whether one of the DNS names in a certificate is among `names`, in which `*.` stands for one label. */
export function isNamed(
  { subjectaltname = '' }: Pick<PeerCertificate, 'subjectaltname'>,
  names: readonly string[],
): boolean {
  const shown = subjectaltname
    .split(', ')
    .filter((part) => part.startsWith('DNS:'))
    .map((part) => part.slice('DNS:'.length).toLowerCase());
  return shown.some((name) => names.includes(name) || names.includes(`*${name.slice(name.indexOf('.'))}`));
}
