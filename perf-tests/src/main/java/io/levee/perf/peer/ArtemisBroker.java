package io.levee.perf.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** ActiveMQ Artemis with its file journal and its default syncs. */
final class ArtemisBroker extends BrokerPeer {

  private static final String ACCEPTOR = "clients";
  private static final int BLOCK_BYTES = 4096;
  private static final int BLOCKS = 50;
  private static final int TRIES = 5;

  static {
    // On Java 25, Netty avoids Unsafe by default. Artemis then cannot load an existing journal.
    System.setProperty("io.netty.noUnsafe", "false");
  }

  private final EmbeddedActiveMQ broker;

  ArtemisBroker(Path directory, BrokerMode mode) throws Exception {
    Configuration configuration = configuration(directory);
    configuration.setJMXManagementEnabled(mode == BrokerMode.STOCK);
    configuration.addAcceptorConfiguration(ACCEPTOR, "tcp://127.0.0.1:0");
    EmbeddedActiveMQ broker = new EmbeddedActiveMQ().setConfiguration(configuration).start();
    int port =
        broker.getActiveMQServer().getRemotingService().getAcceptor(ACCEPTOR).getActualPort();
    super(Endpoint.artemis("tcp://127.0.0.1:" + port));
    this.broker = broker;
  }

  private static Configuration configuration(Path directory) throws IOException {
    AddressSettings queues = new AddressSettings();
    queues.setMaxDeliveryAttempts(1); // dead-letters after one failed delivery
    queues.setDeadLetterAddress(SimpleString.of("DLQ"));
    queues.setAutoCreateDeadLetterResources(true);
    queues.setExpiryAddress(SimpleString.of("ExpiryQueue"));
    queues.setAutoCreateExpiryResources(true);
    int forceNanos = forcedWriteNanos(directory);
    return new ConfigurationImpl()
        .setSecurityEnabled(false)
        .setJournalType(JournalType.NIO) // libaio would bypass a sync delay
        .setJournalBufferTimeout_NIO(forceNanos)
        .setPageSyncTimeout(forceNanos)
        .setJournalDirectory(directory.resolve("journal").toString())
        .setBindingsDirectory(directory.resolve("bindings").toString())
        .setLargeMessagesDirectory(directory.resolve("large").toString())
        .setPagingDirectory(directory.resolve("paging").toString())
        .addAddressSetting("#", queues);
  }

  /**
   * Measures a synced write into preallocated space. The journal and the paging store wait this
   * long to share a sync. Artemis's installer measures it too; the default suits a slow disk.
   */
  private static int forcedWriteNanos(Path directory) throws IOException {
    Path probe = Files.createDirectories(directory).resolve("probe");
    try (FileChannel file =
        FileChannel.open(
            probe,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      long shortest = Long.MAX_VALUE;
      for (int time = 0; time <= TRIES; time++) { // the first one fills the file
        long begin = System.nanoTime();
        file.position(0);
        for (int block = 0; block < BLOCKS; block++) {
          file.write(ByteBuffer.allocate(BLOCK_BYTES));
          file.force(false);
        }
        shortest = Math.min(shortest, (System.nanoTime() - begin) / BLOCKS);
      }
      return (int) shortest;
    }
  }

  @Override
  public void close() throws IOException {
    super.close();
    try {
      broker.stop();
    } catch (Exception e) {
      throw new IOException("cannot stop the broker", e);
    }
  }
}
