package io.levee.activemq.host;

import java.beans.BeanDescriptor;
import java.beans.BeanInfo;
import java.beans.IntrospectionException;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.beans.SimpleBeanInfo;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.BeanInfoFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Lets Spring's XML give durations such as {@code 7d} to properties that are numbers in Java. A
 * bean takes the value of the property {@code name} in its method {@code nameFromXml}.
 *
 * <p>Spring finds this class through {@code spring.factories}, even if an older Levee comes first
 * on the class path. So it also reports {@link MixedVersions}, and must need nothing else of Levee.
 */
public final class DurationBeanInfo implements BeanInfoFactory {

  private static final String SUFFIX = "FromXml";

  /** Called by Spring. */
  public DurationBeanInfo() {}

  static boolean isLevees(Class<?> bean) {
    return bean.getPackageName().equals("io.levee.activemq");
  }

  @Override
  public BeanInfo getBeanInfo(Class<?> bean) throws IntrospectionException {
    // Spring does not ask about an adapter without properties, but always about its broker.
    if (isLevees(bean) || bean.getName().startsWith("org.apache.activemq.")) {
      MixedVersions.warnOnce();
    }
    if (!isLevees(bean)) {
      return null;
    }
    Map<String, PropertyDescriptor> properties = new TreeMap<>();
    for (PropertyDescriptor property : Introspector.getBeanInfo(bean).getPropertyDescriptors()) {
      String name = property.getName();
      Method setter = ReflectionUtils.findMethod(bean, name + SUFFIX, Object.class);
      // Without a getter, Spring would prefer the property of an interface that has one.
      Method getter = ReflectionUtils.findMethod(bean, name + "ToXml");
      properties.put(
          name, setter == null ? property : new PropertyDescriptor(name, getter, setter));
    }
    return new SimpleBeanInfo() {
      @Override
      public BeanDescriptor getBeanDescriptor() {
        return new BeanDescriptor(bean);
      }

      @Override
      public PropertyDescriptor[] getPropertyDescriptors() {
        return properties.values().toArray(PropertyDescriptor[]::new);
      }
    };
  }
}
