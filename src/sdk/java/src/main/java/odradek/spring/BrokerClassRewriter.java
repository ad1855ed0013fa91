package odradek.spring;

import odradek.junit.springkafka.EmbeddedKafkaAdapter;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Rewrites the class file of one of Spring Kafka's embedded brokers. The body of each method that needs Apache Kafka
 * becomes {@code return (T) EmbeddedKafkaAdapter.invoke(this, "name", new Object[] {arguments})}.
 */
final class BrokerClassRewriter extends ClassVisitor {
    private final String className;

    private BrokerClassRewriter(String className, ClassWriter writer) {
        super(Opcodes.ASM9, writer);
        this.className = className;
    }

    static byte[] rewrite(String className, byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        reader.accept(new BrokerClassRewriter(className, writer), 0);
        return writer.toByteArray();
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        MethodVisitor method = super.visitMethod(access, name, descriptor, signature, thrown);
        if (!EmbeddedKafkaAdapter.replaces(className, name)) {
            return method;
        }
        method.visitCode();
        method.visitVarInsn(Opcodes.ALOAD, 0);
        method.visitLdcInsn(name);
        pushArguments(method, Type.getArgumentTypes(descriptor));
        method.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(EmbeddedKafkaAdapter.class), "invoke",
            "(Ljava/lang/Object;Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/Object;", false);
        returnResult(method, Type.getReturnType(descriptor));
        method.visitMaxs(0, 0);
        method.visitEnd();
        // Null discards the original body.
        return null;
    }

    /** The only primitive type in the signatures of the replaced methods is {@code int}. */
    private static void pushArguments(MethodVisitor method, Type[] types) {
        method.visitLdcInsn(types.length);
        method.visitTypeInsn(Opcodes.ANEWARRAY, "java/lang/Object");
        for (int at = 0; at < types.length; at++) {
            method.visitInsn(Opcodes.DUP);
            method.visitLdcInsn(at);
            method.visitVarInsn(types[at].getOpcode(Opcodes.ILOAD), at + 1);
            if (types[at].equals(Type.INT_TYPE)) {
                method.visitMethodInsn(
                    Opcodes.INVOKESTATIC, "java/lang/Integer", "valueOf", "(I)Ljava/lang/Integer;", false);
            }
            method.visitInsn(Opcodes.AASTORE);
        }
    }

    private static void returnResult(MethodVisitor method, Type type) {
        if (type.equals(Type.INT_TYPE)) {
            method.visitTypeInsn(Opcodes.CHECKCAST, "java/lang/Integer");
            method.visitMethodInsn(Opcodes.INVOKEVIRTUAL, "java/lang/Integer", "intValue", "()I", false);
        } else if (!type.equals(Type.VOID_TYPE)) {
            method.visitTypeInsn(Opcodes.CHECKCAST, type.getInternalName());
        }
        method.visitInsn(type.getOpcode(Opcodes.IRETURN));
    }
}
