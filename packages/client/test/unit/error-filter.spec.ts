import { expect, it } from '@jest/globals';
import { HttpAdapterHost } from '@nestjs/core';
import { ErrorFilter } from '../../src/nestjs/error-filter.js';

it('starts without the ApplicationConfig, which a standalone application of Nest 10.0.0 lacks', () => {
  expect(() => new ErrorFilter(undefined, new HttpAdapterHost())).not.toThrow();
});
