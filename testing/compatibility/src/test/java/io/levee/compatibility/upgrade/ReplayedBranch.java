package io.levee.compatibility.upgrade;

import io.levee.compatibility.fixture.ScriptedXaClient;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.ResponseCorrelator;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.util.IntSequenceGenerator;

/**
 * The OpenWire commands of a {@code failover:} client's XA branch, which the client replays if the
 * reply to its commit is lost. One command number is left out, as for an acknowledgement.
 */
final class ReplayedBranch {

  private static final List<String> STEPS =
      List.of("connect", "session", "producer", "begin", "send", "end", "prepare", "commit");

  private ReplayedBranch() {}

  /** Runs the branch up to its commit, and returns the steps that the broker refused. */
  static List<String> run(TestBroker broker, boolean replay) throws Exception {
    Iterator<Command> commands = ScriptedXaClient.commands("replayed", replay, true).iterator();

    IntSequenceGenerator numbers = new IntSequenceGenerator();
    Transport transport =
        new ResponseCorrelator(
            TransportFactory.compositeConnect(URI.create(broker.url())), numbers);
    transport.setTransportListener(new DefaultTransportListener());
    transport.start();
    try {
      List<String> refused = new ArrayList<>();
      for (String step : STEPS) {
        if (step.equals("end")) {
          numbers.getNextSequenceId();
        }
        if (transport.request(commands.next(), (int) TestCluster.TIMEOUT.toMillis())
            instanceof ExceptionResponse) {
          refused.add(step);
        }
      }
      return refused;
    } finally {
      transport.stop();
    }
  }
}
