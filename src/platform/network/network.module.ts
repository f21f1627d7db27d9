import { Global, Module } from '@nestjs/common';
import { AllowedAddresses } from './allowed-addresses.js';

/** Provides {@link AllowedAddresses} to both ports. */
@Global()
@Module({ providers: [AllowedAddresses], exports: [AllowedAddresses] })
export class NetworkModule {}
