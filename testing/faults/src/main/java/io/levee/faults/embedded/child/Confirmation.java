package io.levee.faults.embedded.child;

/** The replies of a broker that promise an fsync. {@link IdleClient} asks for them. */
public enum Confirmation {
  /** A synchronous send to a queue, which takes concurrent store and dispatch. */
  SEND,
  /** A local transaction that moves a message. */
  COMMIT,
  XA_PREPARE,
  XA_COMMIT,
  XA_ONE_PHASE,
  /** The rollback of a prepared branch. */
  XA_ROLLBACK,
  /** A synchronous acknowledgement of a queue's message. */
  ACK,
  /** A synchronous send to a topic with a durable subscription. */
  TOPIC_SEND,
  /** A synchronous acknowledgement of a durable subscriber. */
  TOPIC_ACK,
  DELAYED_SEND,
  SUBSCRIBE,
  UNSUBSCRIBE,
  /** A synchronous send to a log topic. */
  LOG_APPEND,
  /** A synchronous send whose body is streamed into the store. */
  LARGE_SEND,
  /** A synchronous send to a virtual topic. */
  FAN_OUT,
  /** A delayed send to a composite name. */
  DELAYED_FAN_OUT,
  /** An operator's rollback of a prepared branch. */
  XA_HEURISTIC,
  XA_FORGET,
  REMOVE_JOB,
  REMOVE_QUEUE
}
