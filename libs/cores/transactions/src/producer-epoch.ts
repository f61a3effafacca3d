/** The greatest epoch. No client gets it, so that every producer can be fenced. Some releases of Kafka do give it to clients. */
export const MAX_EPOCH = 32_767;
/** The greatest epoch of a client. The next epoch is 0 of a new producer id. */
export const LAST_CLIENT_EPOCH = MAX_EPOCH - 1;
