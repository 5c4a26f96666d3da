package io.levee.micrometer;

import io.levee.store.XaRecoveryStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The status of XA recovery in databases, as gauges called {@code levee.xa.…}.
 *
 * <pre>{@code
 * new XaRecoveryMeters(narayana::recoveryStatus).bindTo(registry);
 * }</pre>
 */
public final class XaRecoveryMeters implements MeterBinder {

  private final Supplier<XaRecoveryStatus> source;

  /** Creates meters that get the status from {@code source} each time they are read. */
  public XaRecoveryMeters(Supplier<XaRecoveryStatus> source) {
    this.source = source;
  }

  /** Registers the meters, replacing any with the same names. */
  @Override
  public void bindTo(MeterRegistry registry) {
    new Binding<>(registry, () -> Optional.of(source.get()), Tags.empty())
        .about("Databases that are unreachable, or cannot prepare or write")
        .gauge("xa.databases.unavailable", status -> status.unavailableDatabases().size())
        .about("Database branches that recovery has yet to complete")
        .gauge("xa.branches.pending", XaRecoveryStatus::pendingBranches)
        .about("Pending database branches that need an operator; the log says what to do")
        .gauge("xa.branches.blocked", status -> status.blockedBranches().size());
  }
}
