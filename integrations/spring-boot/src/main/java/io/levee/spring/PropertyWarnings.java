package io.levee.spring;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Warns of {@code levee.*} properties that have no effect, before the broker can fail or block. It
 * does not fail the start, because an application may use such names for its own purposes.
 */
final class PropertyWarnings implements BeanFactoryPostProcessor {

  private static final Logger LOG = LoggerFactory.getLogger(PropertyWarnings.class);
  private static final String DIRECTORY = "levee.directory";

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ConfigurableEnvironment environment =
        beans.getBean("environment", ConfigurableEnvironment.class);
    UnknownProperties.in(environment).forEach(report -> LOG.warn("{}", report));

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
