package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.narayana.Narayana;
import java.time.Clock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.jta.JtaTransactionManager;

@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
final class MissingJtaAnalyzerTest {

  record NeedsNarayana(Narayana narayana) {}

  record NeedsManager(JtaTransactionManager manager) {}

  record NeedsClock(Clock clock) {}

  private static void assertStartFails(Class<?> bean) {
    assertThatThrownBy(() -> new SpringApplicationBuilder(bean).web(WebApplicationType.NONE).run())
        .isInstanceOf(UnsatisfiedDependencyException.class);
  }

  @ParameterizedTest
  @ValueSource(classes = {NeedsNarayana.class, NeedsManager.class})
  void failedStartNamesTheBeanAndTheStep(Class<?> bean, CapturedOutput output) {
    assertStartFails(bean);

    assertThat(output).contains(bean.getSimpleName(), "Inject PlatformTransactionManager");
  }

  @Test
  void otherMissingBeansGetSpringBootsAdvice(CapturedOutput output) {
    assertStartFails(NeedsClock.class);

    assertThat(output).contains("Consider defining a bean").doesNotContain("Levee's store starter");
  }
}
