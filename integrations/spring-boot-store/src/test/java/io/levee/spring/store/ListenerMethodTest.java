package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.WorkQueueOptions;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Methods that cannot run as a job are refused with the remedy. */
final class ListenerMethodTest {

  static class Invalid {
    @QueueListener("q")
    void noPayload() {}

    @QueueListener("q")
    void onlyContext(JobContext job) {}

    @QueueListener("q")
    void contextFirst(JobContext context, String job) {}

    @QueueListener("q")
    void twoPayloads(String job, String other) {}

    @QueueListener("q")
    CompletableFuture<String> future(String job) {
      return CompletableFuture.completedFuture(job);
    }

    @QueueListener("q")
    @Async
    void async(String job) {}

    @QueueListener("q")
    final void unproxied(String job) {}

    @QueueListener("")
    void noQueue(String job) {}

    @QueueListener(value = "q", deadLetters = "")
    void noChannel(String job) {}

    @QueueListener(value = "q", concurrency = 0)
    void noWorkers(String job) {}

    @QueueListener(value = "q", attempts = 0)
    void noAttempts(String job) {}

    @QueueListener(value = "q", backoff = "soon")
    void wordyBackoff(String job) {}

    @QueueListener(value = "q", backoff = "1s,")
    void openBackoff(String job) {}

    @QueueListener(value = "q", backoff = "-1s,1s")
    void negativeBackoff(String job) {}

    @QueueListener(value = "q", backoff = "1s,0s")
    void busyBackoff(String job) {}

    @QueueListener(value = "q", backoff = "999999999999999d")
    void endlessBackoff(String job) {}

    @QueueListener("q")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void requiresNew(String job) {}

    @QueueListener("q")
    @Transactional(propagation = Propagation.NESTED)
    void nested(String job) {}

    @QueueListener("q")
    @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.REQUIRES_NEW)
    void jakartaRequiresNew(String job) {}

    @QueueListener(value = "q", transactional = false)
    @Transactional(propagation = Propagation.MANDATORY)
    void mandatoryOutside(String job) {}

    @QueueListener("q")
    @Transactional(noRollbackFor = IOException.class)
    void noRollback(String job) {}

    @QueueListener("q")
    @Transactional("other")
    void otherManager(String job) {}

    @QueueListener("q")
    void valid(String job) {}
  }

  @Async
  static class AsyncClass extends Invalid {}

  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

  @ParameterizedTest
  @CsvSource({
    "noPayload, one parameter",
    "onlyContext, one parameter",
    "contextFirst, JobContext after it",
    "twoPayloads, one parameter",
    "future, must return void",
    "async, Set concurrency instead",
    "unproxied, Remove final",
    "noQueue, empty",
    "noChannel, empty",
    "noWorkers, concurrency must be at least 1",
    "noAttempts, attempts must be at least 1",
    "wordyBackoff, backoff must be delays",
    "openBackoff, backoff must be delays",
    "negativeBackoff, backoff must be delays",
    "busyBackoff, backoff must be delays",
    "endlessBackoff, backoff must be delays",
    "requiresNew, Use REQUIRED",
    "nested, Use REQUIRED",
    "jakartaRequiresNew, Use REQUIRED",
    "mandatoryOutside, Remove MANDATORY",
    "noRollback, Remove noRollbackFor",
    "otherManager, Remove the qualifier"
  })
  void aMethodIsRefused(String name, String remedy) {
    beans.registerSingleton("listener", new ProxyFactory(new Invalid()).getProxy());
    beans.registerSingleton("other", new DataSourceTransactionManager());
    assertRefused(name, remedy);
  }

  @Test
  void anAsyncClassIsRefused() {
    beans.registerSingleton("listener", new AsyncClass());
    assertRefused("valid", "Set concurrency instead");
  }

  @Test
  void aPrototypeIsRefused() {
    RootBeanDefinition prototype = new RootBeanDefinition(Invalid.class);
    prototype.setScope(RootBeanDefinition.SCOPE_PROTOTYPE);
    beans.registerBeanDefinition("listener", prototype);
    assertRefused("valid", "must be a singleton");
  }

  private void assertRefused(String name, String remedy) {
    Method method = BeanUtils.findDeclaredMethodWithMinimalParameters(Invalid.class, name);
    assertThatThrownBy(() ->
            new ListenerMethod(
                beans,
                "listener",
                method,
                new DataSourceTransactionManager(),
                new DefaultPayloadConverter(new OptionalTypes(beans)),
                new JobObservations(beans),
                WorkQueueOptions.DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(remedy);
  }
}
