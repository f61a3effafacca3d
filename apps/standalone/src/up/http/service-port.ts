import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Handler, HttpServer, ServerOptions } from "@moldau/services-kit";

/** The grace period for requests that are running when the cluster stops. */
const GRACE_MS = 500;
const REOPEN_MS = 5_000;

export interface Service {
  readonly handle: Handler;
  /** Takes a paused connection of the service's second protocol. */
  accept?(socket: Socket): Promise<void>;
  /** Rejects when the service cannot continue. */
  readonly failed?: Promise<never>;
  stop(): Promise<void>;
}

export interface ServicePortOptions extends Pick<ServerOptions, "tls" | "requestMs" | "http2"> {
  open(): Promise<Service>;
  onProblem(problem: Error): void;
  /** Called after each attempt to open the service that has failed. */
  onFailedStart?(error: Error): void;
}

/**
 * A port that costs nothing until it is used: HTTP is loaded with the first connection, the service with the first request. A service
 * that fails does not stop the cluster; the next request opens it again. One that cannot start is retried without a request, so
 * that health follows its state.
 */
export class ServicePort {
  private readonly sockets = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => this.accept(socket));
  private server: Promise<HttpServer> | undefined;
  private service: Promise<Service> | undefined;
  private reopening: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(private readonly options: ServicePortOptions) {}

  /** Resolves to the port, which the system chooses for 0. */
  async listen(host: string, port: number): Promise<number> {
    await once(this.sockets.listen(port, host), "listening");
    this.sockets.on("error", this.options.onProblem);
    return (this.sockets.address() as AddressInfo).port;
  }

  /** Opens the service without a request, and again after each failure, because it has work of its own. */
  keepOpen(): void {
    const open = (): void => void this.ensureOpen();
    this.reopening ??= setInterval(open, REOPEN_MS).unref();
    open();
  }

  /** Opens the service for a connection of its second protocol. Rejects if the service cannot take it. */
  async pass(socket: Socket): Promise<void> {
    const service = await this.ensureOpen();
    await service.accept?.(socket);
  }

  /** Never rejects. */
  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.reopening);
    this.sockets.close();
    await this.server?.then((server) => server.close(GRACE_MS)).catch(this.options.onProblem);
    await this.service?.then((service) => service.stop()).catch(this.options.onProblem);
  }

  private accept(socket: Socket): void {
    socket.on("error", () => undefined);
    this.server ??= this.loadServer();
    this.server.then(
      (server) => server.accept(socket),
      (error: Error) => {
        this.server = undefined;
        socket.destroy();
        this.options.onProblem(error);
      },
    );
  }

  private async loadServer(): Promise<HttpServer> {
    const { createHttpServer, HttpError, sendError } = await import("@moldau/services-kit");
    return createHttpServer({
      ...this.options,
      handle: (request, response) =>
        void this.ensureOpen().then(
          (service) => service.handle(request, response),
          (error: Error) => sendError(response, new HttpError(503, `the service cannot start: ${error.message}`)),
        ),
    });
  }

  private ensureOpen(): Promise<Service> {
    this.service ??= this.openService();
    return this.service;
  }

  private openService(): Promise<Service> {
    const opened = this.options.open();
    opened.catch((error: Error) => {
      if (this.isClosed) return;
      this.options.onFailedStart?.(error);
      this.keepOpen();
    });
    opened
      .then((service) => service.failed?.catch((error: Error) => service.stop().then(() => Promise.reject(error))))
      .catch((error: Error) => {
        this.service = undefined;
        this.options.onProblem(error);
      });
    return opened;
  }
}
