package io.levee.spring;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Fails the start on an unknown {@code levee.*} property, before the store is opened. A typo would
 * otherwise switch off an archive or replication unnoticed.
 */
final class BrokerPropertyCheck implements BeanFactoryPostProcessor {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerPropertyCheck.class);
  private static final String DIRECTORY = "levee.directory";

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ConfigurableEnvironment environment =
        beans.getBean("environment", ConfigurableEnvironment.class);
    List<String> unknown = UnknownProperties.in(environment);
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          String.join(" ", unknown)
              + " Correct or remove each name; Levee's spring-boot.md lists the properties. Give"
              + " the application's own settings another prefix.");
    }

    BeanFactory parent = beans.getParentBeanFactory();
    if (parent != null && parent.containsBean("leveeBrokerSlot")) {
      String own = environment.getProperty(DIRECTORY);
      String inherited = parent.getBean("environment", Environment.class).getProperty(DIRECTORY);
      if (own != null && !own.equals(inherited)) {
        LOG.warn(
            "Levee ignores {}={}: a child context uses the broker of its parent, in {}. For two"
                + " brokers, use contexts that are not parent and child.",
            DIRECTORY,
            own,
            inherited);
      }
    }
  }
}
