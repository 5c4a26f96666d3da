package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Applications that share a database and a queue's name. */
@Tag("slow")
final class ApplicationsTest extends RowsCase {

  private static final String SHARED = "jdbc:h2:mem:test-contexts;DB_CLOSE_DELAY=-1";

  @Test
  void neitherTakesOrCancelsTheOthersJobs() {
    Instance shop = start("shop", NOT_LISTENING);
    shop.queues.enqueue("work", "of the shop", KeyContract.NOW);
    shop.close();

    Instance billing = start("billing", "spring.application.name=billing");
    assertThat(billing.queues.cancel("work", "key")).isFalse();
    assertThat(billing.queues.enqueue("work", "of billing", KeyContract.NOW)).isTrue();
    billing.awaitTakeoverTime();
    awaitCommitted("of billing");

    start("new shop");
    awaitOnly("of billing", "of the shop");
    assertThat(calls).extracting(Call::instance).containsExactly("billing", "new shop");
  }

  @SpringBootConfiguration(proxyBeanMethods = false)
  static class Shop {}

  @SpringBootConfiguration(proxyBeanMethods = false)
  static class Billing {}

  @Test
  void applicationsWithoutANameAreToldApartByTheirMainClass() {
    String unnamed = "spring.application.name=";
    instance("web").listeners().configuration(Shop.class).with(unnamed).start().enqueue("job");

    instance("billing").configuration(Billing.class).with(unnamed).start().awaitTakeoverTime();
    instance("shop").configuration(Shop.class).with(unnamed).start();

    awaitOnly("job");
    assertThat(calls).extracting(Call::instance).containsExactly("shop");
  }

  @Test
  void aRenamedApplicationKeepsTheJobsOfItsDirectory() {
    Instance old = start("a");
    old.delay("job");
    old.close();

    start("a", "spring.application.name=store").close();
    Instance heir = start("b", "spring.application.name=store");

    heir.awaitDelayed(1);
    heir.runDelayed();
    awaitOnly("job");
  }

  @Test
  void aRenamedApplicationKeepsTheKeysOfItsDirectory() {
    Instance old = start("a");
    old.queues.enqueue("work", "cancelled", KeyContract.LATER);
    old.close();

    Instance renamed = start("a", "spring.application.name=store");

    assertThat(renamed.queues.enqueue("work", "duplicate", KeyContract.NOW)).isFalse();
    assertThat(renamed.queues.cancel("work", "key")).isTrue();
    renamed.enqueue("next");
    awaitOnly("next");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRenamedApplicationWithoutItsDirectoryIsToldHowToGetItsJobs(CapturedOutput log) {
    Instance old = start("a", NOT_LISTENING);
    old.enqueue("job");
    old.close();

    start("b", "spring.application.name=store").close();
    assertThat(log.getAll()).contains("'shop'", "set levee.jobs.application");
    assertThat(calls).isEmpty();

    start("b", "spring.application.name=store", "levee.jobs.application=shop");
    awaitOnly("job");
  }

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    LeveeStoreAutoConfiguration.class
  })
  static class Tested {
    final List<String> received = new CopyOnWriteArrayList<>();

    @QueueListener("work")
    void work(String job) {
      received.add(job);
    }
  }

  @SpringBootTest(
      classes = Tested.class,
      properties = {
        "spring.application.name=shop",
        "spring.datasource.url=" + SHARED,
        "levee.disk-reserve=0",
        "levee.jobs.takeover-after=200ms"
      })
  abstract static class FirstContext {}

  @TestPropertySource(properties = NOT_LISTENING)
  abstract static class SecondContext extends FirstContext {}

  @Test
  void eachTestContextRunsOnlyItsOwnJobsAndLeavesNone() {
    JdbcTemplate shared = Databases.connect(SHARED + ";USER=sa");
    TestContext first = new TestContextManager(FirstContext.class).getTestContext();
    TestContext second = new TestContextManager(SecondContext.class).getTestContext();
    try {
      ApplicationContext listening = first.getApplicationContext();
      ApplicationContext idle = second.getApplicationContext();
      idle.getBean(QueueTemplate.class).enqueue("work", "second");
      idle.getBean(QueueTemplate.class).enqueueAfter("work", "left over", Duration.ofDays(1));
      listening.getBean(QueueTemplate.class).enqueue("work", "first");
      Supplier<Long> beats =
          () -> shared.queryForObject("select min(beat) from levee_instances", Long.class);
      long begin = shared.queryForObject("select max(beat) from levee_instances", Long.class);
      soon().until(() -> beats.get() > begin + 3);

      idle.getBean("leveeListeners", Lifecycle.class).start();

      soon().until(() -> idle.getBean(Tested.class).received, List.of("second")::equals);
      soon().until(() -> listening.getBean(Tested.class).received, List.of("first")::equals);
    } finally {
      first.markApplicationContextDirty(null);
      second.markApplicationContextDirty(null);
    }
    assertThat(shared.queryForList("select id from levee_jobs")).isEmpty();
    assertThat(shared.queryForList("select owner from levee_instances")).isEmpty();
  }
}
