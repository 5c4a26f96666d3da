package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.xa.Moment.Call;
import io.levee.faults.cluster.xa.Moment.Timing;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.tcp.TcpTransportFactory;
import org.apache.activemq.wireformat.WireFormat;

/**
 * A TCP transport that reports XA requests and their replies to a {@link Tripwire}. It sits below
 * the {@code failover:} transport, which sees only a broker that died.
 */
final class TripwireTransport extends TransportFilter {

  private static final Map<Byte, Call> CALLS =
      Map.of(
          TransactionInfo.END, Call.END,
          TransactionInfo.PREPARE, Call.PREPARE,
          TransactionInfo.COMMIT_TWO_PHASE, Call.COMMIT,
          TransactionInfo.COMMIT_ONE_PHASE, Call.ONE_PHASE_COMMIT,
          TransactionInfo.ROLLBACK, Call.ROLLBACK,
          TransactionInfo.RECOVER, Call.RECOVER);

  private final Tripwire tripwire;
  private final Map<Integer, Call> awaitingReply = new ConcurrentHashMap<>();
  private volatile boolean cut;

  private TripwireTransport(Transport next, Tripwire tripwire) {
    super(next);
    this.tripwire = tripwire;
  }

  /** Makes URLs with {@code scheme} use this transport. Replaces an earlier registration. */
  static void register(String scheme, Tripwire tripwire) {
    TransportFactory.registerTransportFactory(
        scheme,
        new TcpTransportFactory() {
          @Override
          @SuppressWarnings("rawtypes") // as declared by ActiveMQ
          public Transport compositeConfigure(Transport tcp, WireFormat format, Map options) {
            return new TripwireTransport(super.compositeConfigure(tcp, format, options), tripwire);
          }
        });
  }

  @Override
  public void oneway(Object command) throws IOException {
    if (command instanceof TransactionInfo request && CALLS.containsKey(request.getType())) {
      Call call = CALLS.get(request.getType());
      awaitingReply.put(request.getCommandId(), call);
      tripwire.pass(call, Timing.LOST);
    }
    super.oneway(command);
  }

  @Override
  public void onCommand(Object command) {
    if (command instanceof Response reply) {
      Call call = awaitingReply.remove(reply.getCorrelationId());
      if (call != null && tripwire.pass(call, Timing.UNANSWERED)) {
        cut = true;
      }
    }
    if (!cut) {
      super.onCommand(command);
    }
  }
}
