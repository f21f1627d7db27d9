import { Module } from '@nestjs/common';
import { HttpModule } from '../../http.module.js';
import { TxnController } from './txn.controller.js';
import { TxnService } from '../../../services/kv/txn.service.js';

/** `/txn`. The application provides RaftService globally. */
@Module({ imports: [HttpModule], controllers: [TxnController], providers: [TxnService] })
export class TxnModule {}
