/** A NestJS application on Fastify with one guard, which keeps values in a Map. Says its port to its parent. */
import 'reflect-metadata';
import { Controller, Get, Module, Put, Req } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';

class KeyController {
  values = new Map();

  get(request) {
    return { value: this.values.get(request.params['*']) };
  }

  put(request) {
    this.values.set(request.params['*'], request.body);
    return { revision: 1 };
  }
}

// oxlint-disable-next-line typescript/no-extraneous-class -- It is decorated below.
class AppModule {}

// JavaScript has no syntax for decorators.
const { prototype } = KeyController;
for (const [name, route] of Object.entries({ get: Get('*'), put: Put('*') })) {
  Req()(prototype, name, 0);
  route(prototype, name, Object.getOwnPropertyDescriptor(prototype, name));
}
Controller('key')(KeyController);
Module({ controllers: [KeyController] })(AppModule);

process.on('disconnect', () => process.exit());
const app = await NestFactory.create(AppModule, new FastifyAdapter({ skipMiddie: true }), { logger: ['error'] });
app.useGlobalGuards({ canActivate: () => true });
await app.listen(0, '127.0.0.1');
process.send(app.getHttpServer().address().port);
