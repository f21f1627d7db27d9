// Preloaded into a node: sets its wall clock two hours ahead. OpenSSL keeps the real time.
const { now } = Date;
Date.now = () => now() + 7_200_000;
