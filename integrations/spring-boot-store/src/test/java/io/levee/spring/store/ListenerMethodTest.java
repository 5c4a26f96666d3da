package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Methods that cannot run as a job are refused with the remedy. */
final class ListenerMethodTest {

  static class Invalid {
    @QueueListener("q")
    void noPayload() {}

    @QueueListener("q")
    CompletableFuture<String> future(String job) {
      return CompletableFuture.completedFuture(job);
    }

    @QueueListener("q")
    @Async
    void async(String job) {}

    @QueueListener(value = "q", concurrency = 0)
    void noWorkers(String job) {}

    @QueueListener(value = "q", attempts = 0)
    void noAttempts(String job) {}

    @QueueListener("q")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void requiresNew(String job) {}

    @QueueListener("q")
    @Transactional(propagation = Propagation.NEVER)
    void never(String job) {}

    @QueueListener("q")
    @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.NOT_SUPPORTED)
    void notSupported(String job) {}

    @QueueListener("q")
    @Transactional(noRollbackFor = IOException.class)
    void noRollback(String job) {}

    @QueueListener("q")
    @Transactional("other")
    void otherManager(String job) {}

    @QueueListener("q")
    @Transactional(isolation = Isolation.SERIALIZABLE)
    void isolated(String job) {}
  }

  @ParameterizedTest
  @CsvSource({
    "noPayload, one parameter",
    "future, must return void",
    "async, Set concurrency instead",
    "noWorkers, concurrency must be at least 1",
    "noAttempts, attempts must be at least 1",
    "requiresNew, Use REQUIRED",
    "never, Use REQUIRED",
    "notSupported, Use REQUIRED",
    "noRollback, Remove noRollbackFor",
    "isolated, cannot set its isolation",
    "otherManager, Remove the qualifier"
  })
  void isRefused(String name, String remedy) {
    DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    beans.registerSingleton("invalid", new Invalid());
    beans.registerSingleton("other", new DataSourceTransactionManager());
    Method method = BeanUtils.findDeclaredMethodWithMinimalParameters(Invalid.class, name);
    PayloadConverter converter = new DefaultPayloadConverter(new OptionalTypes(beans));

    assertThatThrownBy(
            () ->
                new ListenerMethod(
                    beans, "invalid", method, new JtaTransactionManager(), converter))
        .hasMessageContaining(remedy);
  }
}
