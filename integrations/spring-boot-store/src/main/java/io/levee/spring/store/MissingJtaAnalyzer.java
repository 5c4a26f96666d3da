package io.levee.spring.store;

import java.util.Set;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Tells an application that injects a JTA bean what to inject instead. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Spring Boot's analyzer would advise to define the bean
final class MissingJtaAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {

  private static final Set<String> TYPES =
      Set.of(
          "io.levee.narayana.Narayana",
          "org.springframework.transaction.jta.JtaTransactionManager");

  @Override
  protected FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause) {
    Class<?> type = cause.getBeanType();
    if (type == null || cause.getNumberOfBeansFound() > 0 || !TYPES.contains(type.getName())) {
      return null;
    }
    return new FailureAnalysis(
        "Levee's store starter has no %s bean, because a job is a row in a plain transaction. %s"
            .formatted(type.getSimpleName(), failure.getMessage()),
        "Inject PlatformTransactionManager, and remove a DataSource or manager that is built on"
            + " Narayana. For XA with a broker or a second database, add levee-narayana and wire"
            + " it as Levee's xa-databases.md shows.",
        cause);
  }
}
