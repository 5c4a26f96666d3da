package io.levee.faults.cluster.exactlyonce.worker;

/** The queues and message properties that workers, producer and oracle share. */
public final class Messages {

  /** The queue that workers consume. */
  public static final String ORDERS = "A";

  /** The queue that workers send to. */
  public static final String INVOICES = "B";

  /** The property with the order's number, in orders and invoices. */
  public static final String ORDER = "orderNumber";

  /** The property with the transaction that sent an invoice. */
  public static final String TRANSACTION = "writtenBy";

  private Messages() {}
}
