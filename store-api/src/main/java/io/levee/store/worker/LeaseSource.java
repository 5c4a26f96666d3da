package io.levee.store.worker;

/** A work queue or a consumer group that times the leases of a consumer differently. */
public interface LeaseSource {

  /** Returns a view of the same type, whose leases have {@link LeaseTiming#forConsumer}. */
  LeaseSource forConsumer();

  /** Returns the view through which a consumer takes and renews the leases of {@code source}. */
  static <T> T forConsumer(Class<T> type, T source) {
    return source instanceof LeaseSource timed ? type.cast(timed.forConsumer()) : source;
  }
}
