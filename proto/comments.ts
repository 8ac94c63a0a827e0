/** Finds the comments of declarations in .proto files. Pure. */
import type { AnyDesc } from "@bufbuild/protobuf";
import type { DescriptorProto, EnumDescriptorProto, FileDescriptorProto } from "@bufbuild/protobuf/wkt";

/**
 * Returns a function that gives the comments above and behind a declaration, on one line. A comment's place is a path of
 * field numbers and indexes into google/protobuf/descriptor.proto.
 */
export function commentsOf(files: readonly FileDescriptorProto[]): (declaration: AnyDesc) => string {
  const comments = new Map<object, string>();
  for (const file of files) {
    const byPath = new Map(file.sourceCodeInfo?.location.map((one) => [one.path.join(), one]));
    const visit = <T extends object>(
      all: readonly T[],
      path: string,
      inner?: (one: T, path: string) => void,
    ) =>
      all.forEach((one, at) => {
        const { leadingComments = "", trailingComments = "" } = byPath.get(`${path},${at}`) ?? {};
        comments.set(one, `${leadingComments} ${trailingComments}`.replace(/\s+/g, " ").trim());
        inner?.(one, `${path},${at}`);
      });
    const inEnum = ({ value }: EnumDescriptorProto, path: string): void => visit(value, `${path},2`);
    const inMessage = ({ enumType, field, nestedType }: DescriptorProto, path: string): void => {
      visit(field, `${path},2`);
      visit(nestedType, `${path},3`, inMessage);
      visit(enumType, `${path},4`, inEnum);
    };
    visit(file.messageType, "4", inMessage);
    visit(file.enumType, "5", inEnum);
    visit(file.service, "6", ({ method }, path) => visit(method, `${path},2`));
  }
  return ({ proto }) => comments.get(proto) ?? "";
}
