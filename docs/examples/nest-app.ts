// NestJS with the transport beside it.
import "reflect-metadata";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { EventPattern, MessagePattern, type MicroserviceOptions, Payload, RpcException } from "@nestjs/microservices";
import { MoldauTransport } from "./nest-transport";

@Controller()
class Shipping {
  @EventPattern("orders")
  ship(@Payload() order: { item: string; count: number }): void {
    if (!(order.count > 0)) throw new RpcException("the order is empty");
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
  const bootstrap = (process.env.KAFKA ?? "127.0.0.1:9092").split(",");
  const strategy = new MoldauTransport({ bootstrap, groupId: "nest", offsetReset: "earliest" });
  const app = await NestFactory.createMicroservice<MicroserviceOptions>(App, { strategy, logger: ["error"] });
  app.enableShutdownHooks();
  await app.listen();
}

void main();
