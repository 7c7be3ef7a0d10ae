import { BillingController } from '@app/billing/billing.controller';
import { BillingService } from '@app/billing/billing.service';
import { Publisher } from '@app/kafka/publisher';
import { Module } from '@nestjs/common';

@Module({ controllers: [BillingController], providers: [BillingService, Publisher] })
export class AppModule {}
