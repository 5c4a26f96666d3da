package io.levee.faults.xa;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** The process that recovers what another left, or is halted at it too. */
final class Recovery {

  /** It may be halted where the plan says; without this word it may not. */
  static final String HALTED = "halted";

  private static final int MOST_PASSES = 2;

  private Recovery() {}

  /** Recovers after the process of the {@link Plan} in the arguments. */
  public static void main(String[] arguments) throws Exception {
    Halt.whenItHangs();
    Plan plan = Plan.parse(arguments);
    Coordinator.open(plan.log());
    if (arguments[arguments.length - 1].equals(HALTED)) {
      plan.point().inRecovery().ifPresent(moment -> Halt.arm(moment, 1));
    }
    try (Messages messages = plan.rig().open(plan.directory())) {
      XAResource[] resources = {
        new Database(plan.directory()).recoveryResource(), messages.recoveryResource()
      };
      RecoveryManager recovery = Coordinator.recovery(resources);
      int passes = 0;
      do {
        recovery.scan();
        passes++;
      } while (passes < MOST_PASSES && isAnythingLeft(plan, resources));
      System.out.println("Recovery scans: " + passes);
    }
  }

  private static boolean isAnythingLeft(Plan plan, XAResource... resources) throws Exception {
    for (XAResource resource : resources) {
      if (isInDoubt(resource)) {
        return true;
      }
    }
    return !Decisions.in(plan.log()).isEmpty();
  }

  private static boolean isInDoubt(XAResource resource) throws XAException {
    return resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length > 0;
  }
}
