package io.levee.faults.xa;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.faults.xa.OrderTransaction.Ending;
import io.levee.faults.xa.OrderTransaction.Manager;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;

/** A process with Levee, H2 and Narayana, which works or recovers until it is halted. */
final class CrashMain {

  enum Task {
    WORK,
    RECOVER_UNTIL_HALTED,
    RECOVER
  }

  /** It prints this when its threads begin. */
  static final String WORKING = "Working";

  private static final int ORDERS = 40;
  private static final int MAX_SCANS = 2;

  /** Beside the header, in a chunk, in two chunks, and streamed. */
  private static final int[] SIZES = {0, 0, 0, 0, 5_000, 5_000, 5_000, 300_000, 1_200_000};

  /** In turn, so that few orders are enough for every ending. */
  private static final List<Ending> ENDINGS =
      List.of(Ending.COMMIT, Ending.ROLLBACK, Ending.VETO, Ending.COMMIT, Ending.COMMIT);

  private static final AtomicInteger TURN = new AtomicInteger();

  private CrashMain() {}

  /** {@link HaltedOrders} passes the arguments. */
  public static void main(String[] arguments) throws Exception {
    Child.serve(command -> {});
    Path log = Path.of(arguments[1]);
    String database = arguments[2];
    var plan = new HaltedOrders.Plan(Rig.valueOf(arguments[3]), Long.parseLong(arguments[4]));
    CrashPoint point = CrashPoint.valueOf(arguments[5]);
    Task task = Task.valueOf(arguments[6]);
    Coordinator.open(log);
    if (task == Task.RECOVER_UNTIL_HALTED) {
      Halt.arm(point.inRecovery().orElseThrow(), 1);
    }
    Rig.Node node = plan.rig().open(log.getParent());
    try (History history = new History(Path.of(arguments[0]))) {
      if (task == Task.WORK) {
        work(history, node, database, plan, point);
      } else {
        recover(log, Coordinator.recoveryResource(database), node.recoveryResource());
      }
    }
    node.stop();
  }

  private static void work(
      History history, Rig.Node node, String database, HaltedOrders.Plan plan, CrashPoint point)
      throws Exception {
    List<Item> orders = Job.orders(1, ORDERS);
    String offer = history.begin(Job.PRODUCER, Event.SEND, orders);
    node.offer(orders);
    history.end(Job.PRODUCER, offer, Event.COMMITTED);
    Map<String, Child.Task> workers = new TreeMap<>();
    for (int number = 0; number < plan.threads(); number++) {
      SplittableRandom random = new SplittableRandom(plan.seed() + number);
      Manager manager = new Coordinator(database);
      var client =
          new OrderTransaction.Client(
              "worker-" + number, history, manager, node.openSession(random), moment -> {}, random);
      workers.put(client.name(), () -> bookOrders(client));
    }
    point.atWork().ifPresent(moment -> Halt.arm(moment, plan.occurrence()));
    System.out.println(WORKING);
    Child.runAll(workers);
  }

  /** No fault comes before the halt, so an outcome other than the intended one ends the process. */
  private static void bookOrders(OrderTransaction.Client client) {
    OrderTransaction transaction;
    do {
      Ending ending = ENDINGS.get(TURN.getAndIncrement() % ENDINGS.size());
      int bytes = SIZES[client.random().nextInt(SIZES.length)];
      transaction = new OrderTransaction(client, ending, bytes, false);
      Event outcome = transaction.run();
      Event intended = ending == Ending.COMMIT ? Event.COMMITTED : Event.ROLLED_BACK;
      if (transaction.failure().isPresent() || (transaction.hadWork() && outcome != intended)) {
        throw new IllegalStateException(
            "A " + ending + " ended as " + outcome, transaction.failure().orElse(null));
      }
    } while (transaction.hadWork());
  }

  private static void recover(Path log, XAResource... resources) throws Exception {
    RecoveryManager recovery = Coordinator.recovery(() -> resources);
    int scans = 0;
    do {
      recovery.scan();
      scans++;
    } while (scans < MAX_SCANS && isAnythingLeft(log, resources));
    System.out.println("Recovery scans: " + scans);
  }

  private static boolean isAnythingLeft(Path log, XAResource... resources) throws Exception {
    for (XAResource resource : resources) {
      if (resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length > 0) {
        return true;
      }
    }
    return !Decisions.in(log).isEmpty();
  }
}
