package io.levee.spring.store;

import io.levee.spring.store.upgrade.InDoubtBranches;
import io.levee.store.MessageStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Upgrades a directory of 1.2 as soon as the application's {@code DataSource} exists, because
 * Flyway, Hibernate or any other bean could block on the locks of a prepared branch. It leaves any
 * other directory alone, and then opens neither the store nor a connection. It also shows {@link
 * Adoption} the store before anything changes it.
 */
final class DirectoryUpgrade
    implements BeanPostProcessor, SmartInitializingSingleton, BeanFactoryAware, EnvironmentAware {

  private ConfigurableListableBeanFactory beans;
  private volatile boolean pending;

  @Override
  public void setBeanFactory(BeanFactory factory) {
    beans = (ConfigurableListableBeanFactory) factory;
  }

  @Override
  public void setEnvironment(Environment environment) {
    String directory = Binder.get(environment).bind("levee.directory", String.class).orElse("");
    pending = !directory.isBlank() && InDoubtBranches.mayExistIn(Path.of(directory));
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (pending
        && bean instanceof DataSource database
        && isInjectedByDefault(DataSource.class, name)) {
      upgrade(Optional.of(database));
    }
    if (bean instanceof MessageStore store
        && isInjectedByDefault(MessageStore.class, name)
        && beans.containsBean(RowConfiguration.class.getName())) {
      Adoption.opened(store);
    }
    return bean;
  }

  /** For an application whose {@code DataSource} is lazy or missing. */
  @Override
  public void afterSingletonsInstantiated() {
    if (pending) {
      upgrade(Optional.ofNullable(beans.getBeanProvider(DataSource.class).getIfUnique()));
    }
  }

  /** Spring cannot be asked, because the bean is still being created. */
  private boolean isInjectedByDefault(Class<?> type, String name) {
    List<String> candidates =
        Stream.of(beans.getBeanNamesForType(type, true, false))
            .filter(beans::containsBeanDefinition)
            .filter(each -> isCandidate(beans.getMergedBeanDefinition(each)))
            .toList();
    return candidates.contains(name)
        && (candidates.size() == 1 || beans.getMergedBeanDefinition(name).isPrimary());
  }

  private static boolean isCandidate(BeanDefinition bean) {
    return bean.isAutowireCandidate()
        && !bean.isFallback()
        && ((AbstractBeanDefinition) bean).isDefaultCandidate();
  }

  private void upgrade(Optional<DataSource> database) {
    pending = false;
    Path directory = beans.getBean(ServiceDirectory.class).path(); // a test may have its own
    if (InDoubtBranches.mayExistIn(directory)) {
      InDoubtBranches.end(directory, beans.getBean(MessageStore.class).dtx(), database);
    }
  }
}
