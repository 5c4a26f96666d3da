package io.levee.faults.xa;

import io.levee.faults.xa.Moment.Step;
import io.levee.faults.xa.Moment.When;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.tcp.TcpTransportFactory;
import org.apache.activemq.wireformat.WireFormat;

/**
 * A TCP transport that reports XA requests and their replies to a tripwire. It sits below the
 * {@code failover:} transport, which sees only a broker that died.
 */
final class TripwireTransport extends TransportFilter {

  private static final Map<Byte, Step> CALLS =
      Map.of(
          TransactionInfo.END, Step.END,
          TransactionInfo.PREPARE, Step.PREPARE,
          TransactionInfo.COMMIT_TWO_PHASE, Step.COMMIT,
          TransactionInfo.COMMIT_ONE_PHASE, Step.ONE_PHASE_COMMIT,
          TransactionInfo.ROLLBACK, Step.ROLLBACK,
          TransactionInfo.RECOVER, Step.RECOVER);

  private final Predicate<Moment> trips;
  private final Map<Integer, Step> awaitingReply = new ConcurrentHashMap<>();
  private volatile boolean cut;

  private TripwireTransport(Transport next, Predicate<Moment> trips) {
    super(next);
    this.trips = trips;
  }

  /**
   * Makes URLs with {@code scheme} use this transport, instead of an earlier registration. {@code
   * trips} returns whether the broker was killed at a moment.
   */
  static void register(String scheme, Predicate<Moment> trips) {
    TransportFactory.registerTransportFactory(
        scheme,
        new TcpTransportFactory() {
          @Override
          @SuppressWarnings("rawtypes") // as declared by ActiveMQ
          public Transport compositeConfigure(Transport tcp, WireFormat format, Map options) {
            return new TripwireTransport(super.compositeConfigure(tcp, format, options), trips);
          }
        });
  }

  @Override
  public void oneway(Object command) throws IOException {
    if (command instanceof TransactionInfo request && CALLS.containsKey(request.getType())) {
      Step call = CALLS.get(request.getType());
      awaitingReply.put(request.getCommandId(), call);
      var _ = trips.test(new Moment(When.LOST, call)); // the request goes to a dead broker
    }
    super.oneway(command);
  }

  @Override
  public void onCommand(Object command) {
    if (command instanceof Response reply) {
      Step call = awaitingReply.remove(reply.getCorrelationId());
      if (call != null && trips.test(new Moment(When.UNANSWERED, call))) {
        cut = true;
      }
    }
    if (!cut) {
      super.onCommand(command);
    }
  }
}
