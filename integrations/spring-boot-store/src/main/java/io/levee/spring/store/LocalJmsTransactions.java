package io.levee.spring.store;

import java.util.Set;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Hides the JTA manager from Spring Boot's JMS listeners. With one, Spring Boot assumes XA
 * connections and turns off transacted sessions, so a listener that throws would lose its message.
 */
final class LocalJmsTransactions implements BeanPostProcessor {

  private static final Set<String> CONFIGURERS =
      Set.of(
          "org.springframework.boot.jms.autoconfigure.DefaultJmsListenerContainerFactoryConfigurer",
          "org.springframework.boot.autoconfigure.jms.DefaultJmsListenerContainerFactoryConfigurer");

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (CONFIGURERS.contains(bean.getClass().getName())) {
      new DirectFieldAccessor(bean).setPropertyValue("transactionManager", null);
    }
    return bean;
  }
}
