package io.levee.activemq.host;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.PropertyMatches;
import org.springframework.beans.PropertyValue;
import org.springframework.beans.PropertyValues;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.config.TypedStringValue;

/**
 * Logs the mistakes that never reach a setter: an unknown name, and text that is no number or
 * boolean. The sample configurations import it.
 */
final class PropertyCheck implements InstantiationAwareBeanPostProcessor {

  @Override
  public PropertyValues postProcessProperties(PropertyValues values, Object bean, String beanName) {
    if (DurationBeanInfo.isLevees(bean.getClass())) {
      for (PropertyValue property : values.getPropertyValues()) {
        if (!property.getName().contains(".") && !property.getName().contains("[")) {
          check(new BeanWrapperImpl(bean), property.getName(), property.getValue());
        }
      }
    }
    return values;
  }

  private static void check(BeanWrapperImpl bean, String name, Object value) {
    if (!bean.isWritableProperty(name)) {
      String[] similar =
          PropertyMatches.forProperty(name, bean.getWrappedClass()).getPossibleMatches();
      throw BadProperty.of(
          "%s has no property '%s'. %s"
              .formatted(
                  bean.getWrappedClass().getSimpleName(),
                  name,
                  similar.length > 0 ? "Did you mean '" + similar[0] + "'?" : "See configure.md."));
    }
    Class<?> type = bean.getPropertyType(name);
    // Spring evaluates an expression later.
    if (type.isPrimitive()
        && value instanceof TypedStringValue text
        && !String.valueOf(text.getValue()).contains("#{")) {
      BadProperty.check(name, () -> convert(bean, text.getValue(), type));
    }
  }

  private static Object convert(BeanWrapperImpl bean, String text, Class<?> type) {
    try {
      return bean.convertIfNecessary(text, type);
    } catch (TypeMismatchException e) {
      throw new IllegalArgumentException(
          "'%s' is not %s"
              .formatted(text, type == boolean.class ? "true or false" : "a whole number"),
          e);
    }
  }
}
