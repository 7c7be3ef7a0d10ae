import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type MicroserviceOptions, Transport } from '@nestjs/microservices';
import { TypeOrmModule } from '@nestjs/typeorm';
import { kafkaConfig } from './config';
import { Account, OutboxEntry, Payment } from './entities';
import { PaymentsController } from './payments.controller';
import { Publisher } from './publisher';

@Module({
  imports: [
    TypeOrmModule.forRoot({
      type: 'postgres',
      url: process.env.DATABASE_URL,
      entities: [Account, Payment, OutboxEntry],
      // Without them, a query waits forever for a database that has lost power.
      extra: { connectionTimeoutMillis: 5_000, query_timeout: 5_000 },
    }),
  ],
  controllers: [PaymentsController],
  providers: [Publisher],
})
class AppModule {}

const app = await NestFactory.createMicroservice<MicroserviceOptions>(AppModule, {
  transport: Transport.KAFKA,
  options: {
    client: kafkaConfig,
    consumer: {
      groupId: 'payments',
      sessionTimeout: 6_000,
      rebalanceTimeout: 8_000,
      heartbeatInterval: 1_000,
      maxWaitTimeInMs: 500,
    },
    subscribe: { fromBeginning: true },
  },
});
app.enableShutdownHooks();
await app.listen();
