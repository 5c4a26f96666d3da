package io.levee.faults.xa;

import java.util.ArrayList;
import java.util.List;

/** The process that works until it is halted. */
final class Worker {

  /** It prints this when it begins. */
  static final String WORKING = "Working";

  private Worker() {}

  /** Works as the {@link Plan} in the arguments says. */
  public static void main(String[] arguments) throws Exception {
    Halt.whenItHangs();
    Plan plan = Plan.parse(arguments);
    Coordinator.open(plan.log());
    Database database = new Database(plan.directory());
    database.create();
    Messages messages = plan.rig().open(plan.directory());
    messages.offer(Plan.ORDERS);
    List<Thread> threads = new ArrayList<>();
    try (Ledger ledger = Ledger.open(plan.ledger())) {
      for (int number = 0; number < plan.threads(); number++) {
        Clerk clerk =
            new Clerk(plan.seed(), number, messages.openDesk(), database.openDesk(), ledger);
        threads.add(new Thread(clerk, "clerk-" + number));
      }
      plan.point().atWork().ifPresent(moment -> Halt.arm(moment, plan.passage()));
      System.out.println(WORKING);
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
    }
    messages.close();
  }
}
