/** The user and the role with all permissions. Both must exist before authentication can be enabled. */
export const ROOT_USER = 'root';
export const ROOT_ROLE = 'root';
