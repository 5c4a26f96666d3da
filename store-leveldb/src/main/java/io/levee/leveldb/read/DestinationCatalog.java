package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Declares, finds, purges and removes destinations, and reads their retained messages. */
public final class DestinationCatalog {

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;

  public DestinationCatalog(StoreGateway gateway, Engine engine, Visible visible) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
  }

  public DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability) {
    return declare(destination, options, durability, false);
  }

  /** The disk reserve does not apply to a destination that is {@code implied} by an operation. */
  public DestinationInfo declare(
      Destination destination,
      DestinationOptions options,
      CommitDurability durability,
      boolean implied) {
    Objects.requireNonNull(options, "options");
    Optional<DestinationInfo> declared = find(destination);
    if (declared.filter(info -> info.options().equals(options)).isPresent()) {
      return declared.get();
    }
    gateway.execute(List.of(new Intent.Declare(destination, options, implied)), durability);
    return find(destination)
        .orElseThrow(() ->
            new StoreException(
                Code.UNKNOWN_DESTINATION,
                destination + " was removed while it was being declared."));
  }

  public void addPriorityLanes(Destination queue) {
    Intent add = new Intent.AddPriorityLanes(Objects.requireNonNull(queue, "queue"));
    gateway.execute(List.of(add), CommitDurability.BUFFERED);
  }

  public boolean remove(Destination destination) {
    return gateway.execute(new Intent.Remove(destination)).appliedCount() == 1;
  }

  public Optional<DestinationInfo> find(Destination destination) {
    return gateway.reading(() -> visible.find(destination).map(visible::info));
  }

  public List<DestinationInfo> list() {
    return gateway.reading(() -> visible.destinations().stream().map(visible::info).toList());
  }

  public long purge(Destination destination) {
    AtomicLong count = new AtomicLong();
    gateway.execute(new Intent.Purge(destination, count::set));
    return count.get();
  }

  public Optional<Message> retained(Destination destination) {
    return gateway.reading(() -> visible.find(destination).flatMap(this::retained));
  }

  private Optional<Message> retained(DestinationView view) {
    byte[] key = Keys.retained(view.id());
    try {
      return engine.get(key).map(stored -> RetainedRecord.fromBytes(key, stored).message());
    } catch (StoreException | EngineException e) {
      throw new DamageErrors(engine).of(e, key);
    }
  }

  public List<Destination> retainedDestinations() {
    return gateway.reading(() ->
        visible.destinations().stream()
            .filter(view -> view.counters().retained())
            .map(DestinationView::destination)
            .toList());
  }
}
