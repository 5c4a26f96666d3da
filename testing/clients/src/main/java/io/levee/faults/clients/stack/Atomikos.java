package io.levee.faults.clients.stack;

import com.atomikos.datasource.xa.XATransactionalResource;
import com.atomikos.icatch.config.Configuration;
import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jms.AtomikosConnectionFactoryBean;
import jakarta.jms.JMSException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;

/** Atomikos's transaction manager and connection pool, below a {@link SpringClient}. */
final class Atomikos {

  /** The default of 10 s is less than a slow handler takes across a restart. */
  private static final String TIMEOUT_MILLIS = "30000";

  private static final AtomicInteger POOLS = new AtomicInteger();

  private static UserTransactionManager manager; // Atomikos has one per process

  private Atomikos() {}

  static Client open(Application application, BrokerUrls brokers, Path directory)
      throws SystemException, JMSException {
    TransactionManager started = manager(directory);
    AtomikosConnectionFactoryBean pool = new AtomikosConnectionFactoryBean();
    pool.setUniqueResourceName("broker-" + POOLS.incrementAndGet());
    pool.setXaConnectionFactory(new ActiveMQXAConnectionFactory(brokers.openWireWithPlainSends()));
    // Each listener holds a connection, and so does each template during a send.
    pool.setMaxPoolSize(2 * application.lane().stack().sessions() + 1);
    pool.setLocalTransactionMode(true); // allows sends outside a JTA transaction too
    pool.init();
    return SpringClient.xa(application, pool, started, pool::close);
  }

  private static synchronized TransactionManager manager(Path directory) throws SystemException {
    if (manager == null) {
      set("log_base_dir", directory.resolve("atomikos").toString());
      set("tm_unique_name", "atomikos");
      set("default_jta_timeout", TIMEOUT_MILLIS);
      // With the defaults, a branch would stay in doubt for minutes.
      set("max_timeout", TIMEOUT_MILLIS);
      set("recovery_delay", "3000");
      manager = new UserTransactionManager();
      manager.init();
      // Atomikos enlists only resources that it can recover.
      Configuration.addResource(
          new XATransactionalResource("second") {
            @Override
            protected XAResource refreshXAConnection() {
              return new LedgerBranch(null);
            }
          });
    }
    return manager;
  }

  private static void set(String property, String value) {
    System.setProperty("com.atomikos.icatch." + property, value);
  }
}
