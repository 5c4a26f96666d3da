package io.levee.spring.store;

import io.levee.narayana.Narayana;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Refuses beans of the application that would commit apart from the store. */
record AtomicityCheck(ConfigurableListableBeanFactory beans, Narayana narayana)
    implements SmartInitializingSingleton {

  private static final String SECOND =
      " If it is for a second database, declare it with @Bean(defaultCandidate = false).";

  /** Returns the manager of an unqualified {@code @Transactional}, which must run on Narayana. */
  JtaTransactionManager transactionManager() {
    PlatformTransactionManager manager = beans.getBean(PlatformTransactionManager.class);
    if (manager instanceof JtaTransactionManager jta
        && narayana.transactionManager().equals(jta.getTransactionManager())) {
      return jta;
    }
    throw new IllegalStateException(
        ("The transaction manager, a %s, would not commit together with the store. Remove that bean,"
                + " or make it a JtaTransactionManager on Narayana.transactionManager()."
                + SECOND)
            .formatted(manager.getClass().getName()));
  }

  @Override
  public void afterSingletonsInstantiated() {
    JtaTransactionManager manager = transactionManager();
    if (new OptionalTypes(beans).hasJpa() && !(manager instanceof XaTransactionManager)) {
      JpaXaTransactionManager.joinOpenViews(manager);
    }
    DataSource primary = beans.getBeanProvider(DataSource.class).getIfUnique();
    List<DataSource> sources =
        primary != null
            ? List.of(primary)
            : beans.getBeanProvider(DataSource.class).stream().toList();
    if (!sources.isEmpty() && sources.stream().noneMatch(this::joinsTransactions)) {
      throw new IllegalStateException(
          ("The DataSource, a %s, would not commit together with the store. Remove that bean or"
                  + " @AutoConfigureTestDatabase. Set spring.datasource.url instead, or declare an"
                  + " XADataSource bean with another name than 'dataSource'."
                  + SECOND)
              .formatted(sources.get(0).getClass().getName()));
    }
    if (new OptionalTypes(beans).hasJpa() && JpaXaTransactionManager.hasLocalUnit(beans)) {
      throw new IllegalStateException(
          "The EntityManagerFactory has no JTA data source, so it would not commit together with the"
              + " store. Remove that bean, or build it with jta(true).");
    }
  }

  private boolean joinsTransactions(DataSource source) {
    try {
      return source.isWrapperFor(Class.forName("io.levee.narayana.JoiningDataSource"));
    } catch (SQLException | ClassNotFoundException e) {
      throw new IllegalStateException(
          "Cannot tell whether the DataSource, a %s, wraps Narayana.dataSource()."
              .formatted(source.getClass().getName()),
          e);
    }
  }
}
