/** org.apache.kafka.common.config.ConfigResource.Type, as ConfigRecord stores it. */
export const ConfigResourceType = {
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const;
