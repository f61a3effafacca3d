// NestJS with its own Kafka transport. The package from ../guides/kafkajs.md takes the place of kafkajs.
import "reflect-metadata";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import {
  EventPattern,
  MessagePattern,
  type MicroserviceOptions,
  Payload,
  RpcException,
  Transport,
} from "@nestjs/microservices";

@Controller()
class Shipping {
  @EventPattern("orders")
  ship(@Payload() order: { item: string; count: number }): void {
    console.log(`shipping ${order.count} ${order.item}`);
  }

  @MessagePattern("postage")
  postage(@Payload() parcel: { grams: number }): { cents: number } {
    if (parcel.grams > 2000) throw new RpcException("the parcel is too heavy");
    return { cents: 100 + parcel.grams };
  }
}

@Module({ controllers: [Shipping] })
class App {}

async function main(): Promise<void> {
  const brokers = (process.env.KAFKA ?? "127.0.0.1:9092").split(",");

  const app = await NestFactory.createMicroservice<MicroserviceOptions>(App, {
    transport: Transport.KAFKA,
    options: { client: { brokers }, consumer: { groupId: "shipping" }, subscribe: { fromBeginning: true } },
  });
  app.enableShutdownHooks();
  await app.listen();
}

void main();
