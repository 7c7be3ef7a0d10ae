import { Topic } from '@app/kafka/config';
import { Controller } from '@nestjs/common';
import { EventPattern, KafkaRetriableException, Payload } from '@nestjs/microservices';
import { BillingService } from './billing.service';
import { Order } from './order';

@Controller()
export class BillingController {
  constructor(private readonly billing: BillingService) {}

  /** The offset is committed only after this returns, so a failed order is delivered again. */
  @EventPattern(Topic.Orders)
  async onOrder(@Payload() order: Order): Promise<void> {
    try {
      await this.billing.charge(order);
    } catch (error) {
      throw new KafkaRetriableException(`order ${order.id} was not paid: ${error}`);
    }
  }
}
