package io.levee.micrometer;

import io.levee.store.ConnectionPoolStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The connections to one database, as meters called {@code levee.xa.connections.…}.
 *
 * <pre>{@code
 * new ConnectionPoolMeters("shop", () -> narayana.poolStatus(database)).bindTo(registry);
 * }</pre>
 */
public final class ConnectionPoolMeters implements MeterBinder {

  private final String database;
  private final Supplier<ConnectionPoolStatus> source;

  /** Creates meters with the tag {@code database}, which ask {@code source} when they are read. */
  public ConnectionPoolMeters(String database, Supplier<ConnectionPoolStatus> source) {
    this.database = database;
    this.source = source;
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    new Binding<>(registry, () -> Optional.of(source.get()), Tags.of("database", database))
        .about("The maximum number of connections, including the one for recovery")
        .gauge("xa.connections.limit", ConnectionPoolStatus::limit)
        .about("Pooled connections, borrowed or idle")
        .gauge("xa.connections.open", ConnectionPoolStatus::open)
        .about("Connections that are borrowed, or reserved by a transaction")
        .gauge("xa.connections.active", ConnectionPoolStatus::active)
        .about("Threads that wait for a connection")
        .gauge("xa.connections.waiting", ConnectionPoolStatus::waiting)
        .about("Threads that got no connection because of the limit")
        .counter("xa.connections.timeouts", ConnectionPoolStatus::timeouts);
  }
}
