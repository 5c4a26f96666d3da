package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** Spring Boot's recipe for a CDS image runs the application up to its refresh. */
final class TrainingRunTest extends RowsCase {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration(
      excludeName = {
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
        "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration"
      })
  static class WithActuator {}

  /** Ends the start where {@code spring.context.exit=onRefresh} halts the JVM. */
  static class Exit extends DefaultLifecycleProcessor {
    @Override
    public void onRefresh() {
      throw new IllegalStateException("trained");
    }
  }

  @Test
  void aContextThatIsOnlyRefreshedCreatesNothing() {
    Setup training =
        instance("image")
            .configuration(WithActuator.class)
            .beans(context -> context.registerBean("lifecycleProcessor", Exit.class));

    assertThatThrownBy(training::start).hasMessage("trained");

    assertThat(files).isEmptyDirectory();
    assertThat(outside.queryForList("show tables")).hasSize(1);
    start("image").enqueue("job");
    awaitOnly("job");
  }
}
