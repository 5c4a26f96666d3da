package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.exactlyonce.FinalState.DeadLetter;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.faults.cluster.exactlyonce.worker.Messages;
import io.levee.faults.cluster.exactlyonce.worker.WorkerProcess;
import io.levee.faults.xa.Decisions;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.ActiveMQMessage;

/** Lets the clients and recovery finish, and then collects the {@link FinalState}. */
final class Audit {

  /** Covers several recovery scans and the orphan safety interval. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(45);

  /** How long no order may be committed while some are missing, before they count as lost. */
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(15);

  private static final long RECOVERY_POLL_MILLIS = 300;
  private static final long LOG_THREADS_MILLIS = 1000;

  private final Deployment deployment;
  private final Bookings bookings;
  private final JournalReader journal;
  private final Path directory;
  private final BrokerInspector broker;
  private final List<BrokerInspector> branchOwners;
  private final List<String> violations = new ArrayList<>();
  private final List<Finding> early = new ArrayList<>();

  Audit(
      Settings settings,
      Deployment deployment,
      Bookings bookings,
      JournalReader journal,
      Path directory) {
    this.deployment = deployment;
    this.bookings = bookings;
    this.journal = journal;
    this.directory = directory;
    broker = new BrokerInspector(deployment.brokers(), settings.login(Settings.CLERK));
    branchOwners =
        deployment.workers().keySet().stream()
            .map(manager -> settings.login(manager.name()))
            .distinct()
            .map(login -> new BrokerInspector(deployment.brokers(), login))
            .toList();
  }

  /** Stops the clients and empties the queues. */
  FinalState run() throws Exception {
    deployment.producer().requestStop();
    if (!deployment.await(Deployment.PROGRESS_LIMIT, deployment.producer()::hasStopped)) {
      violations.add("The producer's last send was not confirmed");
    }
    deployment.producer().checkNotFailed();
    awaitRecovery();
    awaitBookings();
    stopWorkers();
    Set<String> inDoubt = inDoubt();

    List<Long> unconsumed = new ArrayList<>();
    for (Message order : broker.drain(Messages.ORDERS)) {
      unconsumed.add(order.getLongProperty(Messages.ORDER));
    }
    List<Booking> invoices = new ArrayList<>();
    for (Message invoice : drainInvoices()) {
      invoices.add(
          new Booking(
              invoice.getLongProperty(Messages.ORDER),
              invoice.getStringProperty(Messages.TRANSACTION)));
    }
    List<DeadLetter> deadLetters = new ArrayList<>();
    for (Message letter : broker.drain("ActiveMQ.DLQ")) {
      String cause =
          "from %s: %s"
              .formatted(
                  ((ActiveMQMessage) letter).getOriginalDestination(),
                  letter.getStringProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY));
      deadLetters.add(new DeadLetter(letter.getLongProperty(Messages.ORDER), cause));
    }
    long confirmed = deployment.producer().confirmed();
    return new FinalState(confirmed, unconsumed, bookings.rows(), invoices, deadLetters, inDoubt);
  }

  private List<Message> drainInvoices() throws Exception {
    InvoiceForwarder forwarder = deployment.forwarder();
    if (!forwarder.isStarted()) {
      return broker.drain(Messages.INVOICES);
    }
    boolean progress = true;
    while (progress) {
      long before = forwarder.forwarded();
      progress = deployment.await(IDLE_LIMIT, () -> forwarder.forwarded() > before);
    }
    List<Message> invoices = broker.drain(InvoiceForwarder.TARGET, Messages.MAX_DELAY_MILLIS);
    for (Message invoice : invoices) {
      if (Messages.isEarly(invoice)) {
        long order = invoice.getLongProperty(Messages.ORDER);
        early.add(new Finding(Finding.Kind.EARLY, order, "invoice " + invoice.getJMSMessageID()));
      }
    }
    return invoices;
  }

  /** Returns the orders whose invoice came before its time. */
  List<Finding> early() {
    return List.copyOf(early);
  }

  /** Describes the clients that did not stop. */
  List<String> violations() {
    return List.copyOf(violations);
  }

  /** Waits only for what is in doubt now, because the sessions keep preparing new branches. */
  private void awaitRecovery() throws Exception {
    Set<String> remaining = inDoubt();
    deployment.await(
        RECOVERY_LIMIT,
        () -> {
          Thread.sleep(RECOVERY_POLL_MILLIS);
          remaining.retainAll(inDoubt());
          return remaining.isEmpty();
        });
  }

  private void awaitBookings() throws Exception {
    boolean progress = true;
    while (progress && !allBooked()) {
      long commits = journal.commits();
      progress = deployment.await(IDLE_LIMIT, () -> journal.commits() > commits || allBooked());
    }
  }

  private boolean allBooked() throws Exception {
    long booked = bookings.rows().stream().mapToLong(Booking::order).distinct().count();
    return booked >= deployment.producer().confirmed();
  }

  private void stopWorkers() throws Exception {
    for (WorkerProcess worker : deployment.workers().values()) {
      worker.requestStop();
    }
    deployment.await(
        Deployment.PROGRESS_LIMIT,
        () -> deployment.workers().values().stream().noneMatch(WorkerProcess::isAlive));
    for (Manager manager : Manager.values()) {
      WorkerProcess worker = deployment.workers().get(manager);
      worker.checkNotCrashed();
      if (worker.isAlive()) {
        violations.add("Worker " + manager.id() + " did not stop");
        worker.logThreads();
        Thread.sleep(LOG_THREADS_MILLIS);
        worker.kill(); // releases its prefetched orders, which would otherwise count as lost
      }
    }
  }

  private Set<String> inDoubt() throws Exception {
    Set<String> found = new TreeSet<>();
    for (BrokerInspector owner : branchOwners) {
      for (Xid branch : owner.prepared()) {
        found.add("in the broker: " + Decisions.fileOf(branch));
      }
    }
    bookings.inDoubt().forEach(name -> found.add("in the database: " + name));
    for (Manager manager : Manager.values()) {
      for (String name : Decisions.in(manager.transactionLog(directory))) {
        found.add("in the log of " + manager.id() + ": " + name);
      }
    }
    return found;
  }
}
