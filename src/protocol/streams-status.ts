/** The status codes that a successful heartbeat response can carry (Kafka's StreamsGroupHeartbeatResponse.Status). */
export const StreamsStatus = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;

/** The values of TopologyDescriptionStatus in a StreamsGroupDescribe response. */
export const TopologyDescriptionStatus = {
  NOT_REQUESTED: 0,
  NOT_STORED: 1,
  ERROR: 2,
  AVAILABLE: 3,
} as const;

/** The types of the nodes in a topology description. */
export const TopologyNodeType = { SOURCE: 1, PROCESSOR: 2, SINK: 3 } as const;
