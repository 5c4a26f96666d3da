package io.levee.compatibility.upgrade;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.faults.cluster.BrokerCustomizer;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;

/** Turns the scheduler on, and shows the load's oracle the messages that were stored twice. */
public final class WithScheduler implements BrokerCustomizer {

  /** A file in the working directory. Two releases can report the same version and format. */
  static final String CODE_SOURCE = "code-source.txt";

  @Override
  public void customize(BrokerService broker) {
    new DuplicatesToDeadLetters().customize(broker);
    broker.setSchedulerSupport(true);
    URL source = LeveePersistenceAdapter.class.getProtectionDomain().getCodeSource().getLocation();
    try {
      Files.writeString(Path.of(CODE_SOURCE), source.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
