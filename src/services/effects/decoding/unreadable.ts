/** A decoder throws it for bytes that are not of its protocol. The message describes them. */
export class Unreadable extends Error {}
