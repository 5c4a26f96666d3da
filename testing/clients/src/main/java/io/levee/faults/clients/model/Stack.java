package io.levee.faults.clients.model;

/** The client stacks: the rows of the matrix. */
public enum Stack {
  RA_10("ra-10", Transactions.XA, 10),
  RA_30("ra-30", Transactions.XA, 30),
  RA_OUTBOUND("ra-outbound", Transactions.XA, 2),
  SPRING_CACHING("spring-caching", Transactions.LOCAL, 3),
  SPRING_POOLED("spring-pooled", Transactions.LOCAL, 3),
  SPRING_XA("spring-xa", Transactions.XA, 3),
  SPRING_XA_NAMED("spring-xa-named", Transactions.XA, 3),
  ATOMIKOS("atomikos", Transactions.XA, 3),
  CAMEL("camel", Transactions.LOCAL, 3),
  QPID("qpid", Transactions.LOCAL, 3),
  STOMP("stomp", Transactions.NONE, 1),
  MQTT("mqtt", Transactions.NONE, 1),
  CLIENT_5_15("client-5.15", Transactions.LOCAL, 2),
  CLIENT_5_15_XA("client-5.15-xa", Transactions.XA, 2),
  CLIENT_5_18("client-5.18", Transactions.LOCAL, 2),
  CLIENT_5_18_XA("client-5.18-xa", Transactions.XA, 2);

  /** How a stack combines the acknowledgement of an order with the send of its result. */
  public enum Transactions {
    NONE,
    LOCAL,
    XA
  }

  /** The {@link #clientVersion} of the stacks that run on the build's own ActiveMQ. */
  public static final String CURRENT_CLIENT = "current";

  private final String id;
  private final Transactions transactions;
  private final int sessions;

  Stack(String id, Transactions transactions, int sessions) {
    this.id = id;
    this.transactions = transactions;
    this.sessions = sessions;
  }

  /** Returns how the stack acknowledges. Only XA promises that no work is done twice. */
  public Transactions transactions() {
    return transactions;
  }

  /** Returns the number of handlers that run at once. */
  public int sessions() {
    return sessions;
  }

  /** Returns the version of {@code activemq-client} that the stack's process needs. */
  public String clientVersion() {
    return switch (this) {
      case CLIENT_5_15, CLIENT_5_15_XA -> "5.15";
      case CLIENT_5_18, CLIENT_5_18_XA -> "5.18";
      default -> CURRENT_CLIENT;
    };
  }

  @Override
  public String toString() {
    return id;
  }
}
