package io.levee.cli.transfer.load;

import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Address.Kind;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.OptionFields;
import io.levee.cli.transfer.format.Totals;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.PriorityLanes;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.ActiveMQDestination;

/** Declares the destinations that records name. */
final class DestinationLoader {

  private final LoadContext context;
  private final Map<Destination, DestinationInfo> opened = new HashMap<>();

  /** Origins of dead letters that neither the store nor the input has. */
  private final Set<Destination> temporary = new HashSet<>();

  DestinationLoader(LoadContext context) {
    this.context = context;
  }

  void declare(Fields in) throws IOException {
    Destination destination = in.address(Kind.QUEUE, Kind.TOPIC, Kind.CHANNEL).toDestination();
    DestinationOptions options =
        in.optional("options")
            .map(value -> value.object(OptionFields::destination))
            .or(() -> JmsCodec.brokerOptions(destination))
            .orElse(DestinationOptions.DEFAULT);
    DestinationInfo info = open(destination, options);
    DestinationOptions actual = PriorityLanes.declared(context.store(), info);
    if (!actual.equals(options) && !info.options().equals(options)) {
      throw new IllegalArgumentException(
          "%s exists with %s, not with %s. Import into another store, or rename the destination."
              .formatted(destination, actual, options));
    }
    if (in.flag("priorities")) {
      context.store().addPriorityLanes(destination);
      opened.put(destination, context.store().find(destination).orElseThrow());
    }
  }

  /** Opens a destination of the broker. */
  void openJms(Destination destination) throws IOException {
    if (!JmsCodec.isBrokers(open(destination, JmsCodec.brokerOptions(destination).orElseThrow()))) {
      throw new IllegalArgumentException(
          destination
              + " belongs to an application, not to a broker. Use the type \"entry\", or another destination.");
    }
  }

  /** Declares the destination with {@code options} unless it exists. */
  DestinationInfo open(Destination destination, DestinationOptions options) throws IOException {
    DestinationInfo known = opened.get(destination);
    if (known == null || temporary.remove(destination)) {
      known = prepare(destination, options);
      context.totals().add(Totals.Unit.DESTINATIONS);
    }
    return known;
  }

  void openOrigin(Destination origin) throws IOException {
    if (!opened.containsKey(origin)) {
      if (context.store().find(origin).isEmpty()) {
        temporary.add(origin);
      }
      prepare(origin, DestinationOptions.DEFAULT);
    }
  }

  private DestinationInfo prepare(Destination destination, DestinationOptions options)
      throws IOException {
    if (!opened.containsKey(destination)) {
      Optional<DestinationInfo> existing = context.store().find(destination);
      if (existing.isPresent()) {
        context.undo().beforeExtending(existing.get());
        opened.put(destination, existing.get());
      } else {
        requireUsableName(destination, options);
        context.undo().beforeCreating(Address.of(destination));
        opened.put(
            destination, context.store().declare(destination, options, CommitDurability.BUFFERED));
      }
    }
    return opened.get(destination);
  }

  private static void requireUsableName(Destination destination, DestinationOptions options) {
    if (JmsCodec.brokerOptions(destination).filter(options::equals).isPresent()) {
      ActiveMQDestination jms = JmsCodec.toJms(destination);
      if (jms.isComposite() || !jms.getPhysicalName().equals(destination.name())) {
        throw new IllegalArgumentException(
            "A broker cannot use '%s': the name has a comma, a question mark or spaces around it."
                .formatted(destination));
      }
    }
  }

  void finish() {
    temporary.forEach(context.store()::remove);
  }
}
