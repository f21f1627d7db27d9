import { Controller, Get } from '@nestjs/common';
import { serviceInstance } from 'raftdb-client/nestjs';

/** Lists this replica while it serves requests. */
export const listedReplica = serviceInstance({
  service: 'services/shop',
  value: (address) => ({ url: `http://127.0.0.1:${address?.port}` }),
  ttl: '5s',
});

@Controller('replica')
export class ReplicasController {
  @Get()
  show(): { readonly pid: number } {
    return { pid: process.pid };
  }
}
